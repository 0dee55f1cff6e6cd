/**
 * The application API of Quoin: {@link dev.quoin.kv.Kv}, {@link dev.quoin.kv.Keyspace} and their
 * value types. Depends only on the JDK and JSpecify.
 */
module dev.quoin.kv.api {
  requires static transitive org.jspecify;

  exports dev.quoin.kv;
  exports dev.quoin.kv.api.internal;
}
