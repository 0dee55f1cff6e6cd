package dev.quoin.kv.boot;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The state of the application's cluster member. It keeps {@code kv-member}, which is optional, out
 * of the classes that report that state.
 *
 * @param member the {@code KvMember}
 * @param problem why the member cannot serve calls, if it cannot
 * @param isReady whether the member should receive traffic
 * @param hasFailed whether the member has stopped by itself, so that only a restart helps
 */
record Membership(
    Object member,
    String name,
    Supplier<Optional<String>> problem,
    BooleanSupplier isReady,
    BooleanSupplier hasFailed) {}
