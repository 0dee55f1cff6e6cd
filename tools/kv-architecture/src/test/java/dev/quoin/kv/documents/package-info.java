/** Tests that compile, parse and run the examples of the README and the manual. */
@NullMarked
package dev.quoin.kv.documents;

import org.jspecify.annotations.NullMarked;
