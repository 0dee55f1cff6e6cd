/** A cluster member inside an application. Start at {@link dev.quoin.kv.member.KvMember}. */
module dev.quoin.kv.member {
  requires transitive dev.quoin.kv.client;
  requires transitive dev.quoin.kv.server;
  requires dev.quoin.kv.storage.mmap;
  requires dev.quoin.kv.transport.netty;
  requires dev.quoin.kv.internal;

  exports dev.quoin.kv.member;
}
