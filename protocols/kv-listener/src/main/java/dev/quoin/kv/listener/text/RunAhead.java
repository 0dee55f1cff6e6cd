package dev.quoin.kv.listener.text;

/**
 * Decides whether a connection runs further commands while its replies are unread. Not thread-safe:
 * used on the connection's event loop.
 *
 * <p>The node must keep either a command or its reply until the client reads, and an import's
 * replies are far shorter than its commands. The size of a reply is not known in advance. Commands
 * therefore run until the replies have <em>exceeded</em> their commands by a small part of the
 * commands that wait. Shorter replies reduce that excess again, but earn no credit for later.
 *
 * <p>The excess begins with the replies that made the channel unwritable, so a slow reader with a
 * short pipeline gets no further reply.
 */
final class RunAhead {
  private static final int WAITING_BYTES_PER_EXCESS_BYTE = 16;

  private boolean isActive;
  private long excessBytes;
  private long lastBalance;

  /** Records that the channel is writable. */
  void reset() {
    isActive = false;
  }

  /**
   * Returns whether the next command may run although the channel is not writable.
   *
   * @param balance the bytes of all replies of the connection, less those of their commands
   * @param unreadBytes the replies that the socket has not taken yet
   * @param waitingBytes the commands that have not been started
   */
  boolean allows(long balance, long unreadBytes, int waitingBytes) {
    excessBytes = isActive ? Math.max(0, excessBytes + balance - lastBalance) : unreadBytes;
    lastBalance = balance;
    isActive = true;
    return excessBytes * WAITING_BYTES_PER_EXCESS_BYTE < waitingBytes;
  }

  /** Returns how many of the unread bytes have taken the place of commands. */
  long replacedBytes(long unreadBytes) {
    return isActive ? Math.max(0, unreadBytes - excessBytes) : 0;
  }
}
