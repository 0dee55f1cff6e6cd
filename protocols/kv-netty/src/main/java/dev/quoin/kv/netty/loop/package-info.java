/**
 * Event loops, on native epoll where it is available and on NIO otherwise.
 *
 * <p>Start at {@link dev.quoin.kv.netty.loop.EventLoops}. May depend on Netty only.
 */
@NullMarked
package dev.quoin.kv.netty.loop;

import org.jspecify.annotations.NullMarked;
