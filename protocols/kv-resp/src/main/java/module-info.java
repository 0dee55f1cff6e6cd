/** The Redis protocol, which the Netty transport serves on its client port. Has no public API. */
@SuppressWarnings("module") // The target of the export is compiled after this module.
module dev.quoin.kv.resp {
  requires static com.google.errorprone.annotations;
  requires dev.quoin.kv.listener;
  requires dev.quoin.kv.internal;
  requires io.netty.buffer;
  requires io.netty.common;
  requires io.netty.transport;

  exports dev.quoin.kv.resp to
      dev.quoin.kv.transport.netty;
}
