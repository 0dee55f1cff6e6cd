/**
 * Spring Session on a {@link dev.quoin.kv.Kv}. Start with {@link
 * dev.quoin.kv.boot.session.QuoinSessionRepository}.
 */
@NullMarked
package dev.quoin.kv.boot.session;

import org.jspecify.annotations.NullMarked;
