/**
 * Tests that Quoin works whatever the application does with the resources of their process. It may
 * depend on any module. Start at {@link dev.quoin.kv.guest.BlockedCommonPoolTest}.
 */
@NullMarked
package dev.quoin.kv.guest;

import org.jspecify.annotations.NullMarked;
