package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;

/** Computes the Redis Cluster hash slot of a key: the CRC16 of the key or of its {hash tag}. */
final class KeySlot {
  /** The CRC-16/XMODEM polynomial, x^16 + x^12 + x^5 + 1. */
  private static final int POLYNOMIAL = 0x1021;

  private KeySlot() {}

  static int of(Bytes key) {
    int open = indexOf(key, '{', 0);
    int close = open < 0 ? -1 : indexOf(key, '}', open + 1);
    Bytes hashed = close > open + 1 ? key.slice(open + 1, close) : key;
    int crc = 0;
    for (int i = 0; i < hashed.length(); i++) {
      crc ^= (hashed.byteAt(i) & 0xFF) << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = ((crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : POLYNOMIAL)) & 0xFFFF;
      }
    }
    return crc % SlotMap.SLOTS;
  }

  private static int indexOf(Bytes key, char wanted, int from) {
    for (int i = from; i < key.length(); i++) {
      if (key.byteAt(i) == wanted) {
        return i;
      }
    }
    return -1;
  }
}
