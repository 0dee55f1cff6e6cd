/**
 * Tests of the architecture: module dependencies, use of libraries, class names, and access to
 * time, threads and files. Start at {@link dev.quoin.kv.architecture.Modules}. Classes in {@code
 * *.fixture} packages break a rule on purpose, to show that its test can fail.
 */
@NullMarked
package dev.quoin.kv.architecture;

import org.jspecify.annotations.NullMarked;
