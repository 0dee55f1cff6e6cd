package dev.quoin.kv.backup.s3;

/** An AWS access key. The session token is empty unless the key is temporary. */
record Credentials(String id, String secret, String token) {
  @Override
  public String toString() {
    return "access key " + id;
  }
}
