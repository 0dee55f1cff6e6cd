package dev.quoin.kv.backup.s3;

/** An access key. The token is empty unless the key is temporary. */
record Credentials(String id, String secret, String token) {
  @Override
  public String toString() {
    return "access key " + id;
  }
}
