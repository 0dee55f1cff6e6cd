/**
 * The locks of Spring Integration and ShedLock on a {@link dev.quoin.kv.Kv}. Each class needs only
 * its own library.
 */
@NullMarked
package dev.quoin.kv.boot.lock;

import org.jspecify.annotations.NullMarked;
