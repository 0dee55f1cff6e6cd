package dev.quoin.kv.transport.netty.fuzz;

import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.transport.netty.binary.NativeProtocol;
import dev.quoin.kv.transport.netty.codec.GoldenFile;
import dev.quoin.kv.transport.netty.json.JsonProtocol;
import dev.quoin.kv.transport.netty.peer.PeerProtocols;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** A protocol and valid sample messages for the fuzzer. */
enum FuzzedProtocol {
  /** The native client protocol. */
  CLIENT("hello-client") {
    @Override
    WireProtocol protocol() {
      return new NativeProtocol();
    }

    @Override
    List<byte[]> messages() {
      return GoldenFile.messages("(request|context|cancel|credit|ping).*");
    }
  },

  /** The native protocol between nodes. */
  PEER("hello-peer") {
    @Override
    WireProtocol protocol() {
      return PeerProtocols.of((node, group, payload) -> {});
    }

    @Override
    List<byte[]> messages() {
      return GoldenFile.messages("(peer|ping).*");
    }
  },

  /** The Redis protocol. */
  RESP("") {
    @Override
    WireProtocol protocol() {
      return new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
    }

    @Override
    List<byte[]> messages() {
      return ascii(
          "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$5\r\nhello\r\n",
          "*5\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n$2\r\nNX\r\n$3\r\nGET\r\n",
          "*2\r\n$3\r\nGET\r\n$1\r\na\r\n",
          "*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n",
          "*6\r\n$4\r\nSCAN\r\n$1\r\n0\r\n$5\r\nMATCH\r\n$5\r\n[a-z]\r\n$5\r\nCOUNT\r\n$1\r\n5\r\n",
          "*3\r\n$6\r\nCLIENT\r\n$5\r\nREPLY\r\n$4\r\nSKIP\r\n",
          "WATCH a b\r\nMULTI\r\nSET a 1\r\nMGET a b\r\nEXPIRE a 9\r\nEXEC\r\n",
          "*1\r\n$5\r\nMULTI\r\n*2\r\n$4\r\nINCR\r\n$1\r\na\r\n*1\r\n$4\r\nEXEC\r\n",
          "MSET a 1 \"b \\x41c\" '2'\r\nMGET a b c\r\nINCR a\r\n",
          "SET a 1 EX 10 GET\r\nEXPIRE a 5 GT\r\nTTL a\r\nGETEX a PERSIST\r\nRENAME a b\r\n",
          "MSETNX a 1 b 2\r\nLCS a b IDX\r\nRANDOMKEY\r\nCLUSTER KEYSLOT {a}\r\nAPPEND a 1\r\n",
          "DEL a b\r\nEXISTS a b\r\nDBSIZE\r\nSTRLEN a\r\n",
          "INFO\r\nCOMMAND DOCS get\r\nCONFIG GET *\r\nCLIENT SETNAME x\r\nSELECT 3\r\n*0\r\n");
    }
  },

  /** JSON lines. */
  JSON("") {
    @Override
    WireProtocol protocol() {
      return new JsonProtocol(TextConnection.REQUEST_TIMEOUT);
    }

    @Override
    List<byte[]> messages() {
      return ascii(
          "{\"Set\":{\"key\":\"a\",\"value\":\"\\u00e9\\ud83d\\ude00\"}}\n",
          "{\"Set\":{\"key\":\"\u00c3\u00a9\",\"value\":{\"base64\":\"QWxpY2U=\"}}}\n",
          "{\"Get\":{\"key\":{\"base64\":\"QWxpY2U=\"},\"keyspace\":\"x\"}}\n",
          "{\"Set\":{\"key\":\"a\",\"value\":\"1\",\"ttl\":\"5m\"}}\n",
          "{\"Incr\":{\"key\":\"a\",\"by\":-5}}\n{\"Expire\":{\"key\":\"a\",\"ttl\":5}}\n",
          "{\"Remove\":{\"key\":\"a\"}}\n",
          "{\"Scan\":{\"prefix\":\"a\",\"limit\":10}}\n");
    }
  };

  private final String hello;

  FuzzedProtocol(String hello) {
    this.hello = hello;
  }

  abstract WireProtocol protocol();

  /** Returns well-formed messages. */
  abstract List<byte[]> messages();

  /** Returns whether messages begin with their length. */
  boolean isBinary() {
    return !hello.isEmpty();
  }

  /** Returns the handshake, which is empty for the text protocols. */
  byte[] hello() {
    return hello.isEmpty() ? new byte[0] : GoldenFile.messages(hello).get(0);
  }

  private static List<byte[]> ascii(String... messages) {
    return Stream.of(messages).map(m -> m.getBytes(StandardCharsets.ISO_8859_1)).toList();
  }
}
