package dev.quoin.kv;

/** Creates the exception that default methods throw for operations an implementation lacks. */
final class Unsupported {
  private Unsupported() {}

  static KvException operation(String operation) {
    return KvException.notApplied(
        ErrorCode.UNSUPPORTED, "this store does not support " + operation);
  }
}
