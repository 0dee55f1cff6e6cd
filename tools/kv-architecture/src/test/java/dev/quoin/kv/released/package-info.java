/**
 * Backward compatibility tests. They run this build against stores in each released format, and
 * together with nodes and clients of earlier builds. Each release has a folder under {@code
 * released} in the test resources, named after its commit.
 */
@NullMarked
package dev.quoin.kv.released;

import org.jspecify.annotations.NullMarked;
