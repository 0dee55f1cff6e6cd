/**
 * The names of clients in an application's registries. Internal, and depends only on the JDK. Start
 * at {@link dev.quoin.kv.client.naming.ClientNames}.
 */
@NullMarked
package dev.quoin.kv.client.naming;

import org.jspecify.annotations.NullMarked;
