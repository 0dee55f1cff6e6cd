/**
 * Event loops, on native epoll where it is available and on NIO otherwise.
 *
 * <p>Start at {@link dev.quoin.kv.listener.loop.EventLoops}. May depend on Netty only.
 */
@NullMarked
package dev.quoin.kv.listener.loop;

import org.jspecify.annotations.NullMarked;
