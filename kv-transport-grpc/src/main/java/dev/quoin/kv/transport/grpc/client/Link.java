package dev.quoin.kv.transport.grpc.client;

import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.channel.Deadlines;
import io.grpc.ManagedChannel;
import java.util.concurrent.Executor;

/**
 * A channel to one node, with what its calls share.
 *
 * @param loop the event loop of the channel and of the deadlines
 * @param maxResponseBytes the largest response that the client accepts
 * @param multiplex whether to use the Multiplex stream if the node has it
 */
record Link(
    Endpoint endpoint,
    ManagedChannel channel,
    Executor loop,
    ReadClock reads,
    Deadlines deadlines,
    int maxResponseBytes,
    boolean multiplex) {}
