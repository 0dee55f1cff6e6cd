/**
 * Conformance kits for the interfaces of {@code kv-spi}. Each kit is an abstract JUnit test class;
 * to test an implementation, subclass the kit and supply a factory.
 *
 * <p>Start at {@link dev.quoin.kv.tck.StorageEngineTck}, {@link dev.quoin.kv.tck.LogTck} and {@link
 * dev.quoin.kv.tck.transport.TransportTck}. Support classes are public if several kits share them.
 *
 * <p>May depend on {@code kv-spi}, {@code kv-api}, JUnit and AssertJ, but never on an
 * implementation, so that third parties can test a plug-in without other Quoin modules.
 */
@NullMarked
package dev.quoin.kv.tck;

import org.jspecify.annotations.NullMarked;
