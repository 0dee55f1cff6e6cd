/**
 * Support for Quoin's own build, which is not part of the API. May use kv-spi, JUnit, AssertJ and
 * the reference implementations.
 */
@NullMarked
package dev.quoin.kv.tck.internal;

import org.jspecify.annotations.NullMarked;
