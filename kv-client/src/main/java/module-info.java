/** The client for a Quoin server or cluster. Start at {@link dev.quoin.kv.client.KvClient}. */
module dev.quoin.kv.client {
  requires transitive dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires transitive io.github.resilience4j.circuitbreaker;
  requires io.github.resilience4j.core;
  // Resilience4j logs through SLF4J, but cannot declare that because it is an automatic module.
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static com.google.guice;
  requires static micrometer.core;

  exports dev.quoin.kv.client;
}
