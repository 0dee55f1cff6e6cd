package dev.quoin.kv.server;

import dev.quoin.kv.cluster.node.ClusterNode;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.config.StoreConfig;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.transport.Identity;
import java.io.IOException;
import java.nio.file.Path;

/** Finds out whether a node's directory has users, for {@link NodeCheck}. */
final class StoredUsers {
  /**
   * An empty file that answers for a standalone node. Its store may be locked, and opening it may
   * need more heap than the check has.
   */
  private static final String MARKER = "has-users";

  private static final System.Logger LOG = System.getLogger(SecurityWarnings.class.getName());

  private StoredUsers() {}

  /** Records whether the store of a standalone node has users. */
  static void mark(FileStore files, Path data, boolean hasUsers) {
    Path marker = data.resolve(MARKER);
    try {
      if (hasUsers && !files.exists(marker)) {
        files.createPrivateFile(marker);
      } else if (!hasUsers && files.exists(marker)) {
        files.delete(marker);
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot update " + marker + ": " + e);
    }
  }

  /** Changes no file, and opens no store. */
  static boolean exist(Components parts) {
    FileStore files = parts.platform().files();
    StoreConfig store = parts.config().store();
    EmbeddedKv served = parts.served();
    if (served != null) {
      return served.keyspaces().contains(Identity.ACCOUNTS);
    } else if (files.exists(store.data().resolve(NodeAssembly.ACCOUNTS_FILE))) {
      return true;
    } else if (parts.config().cluster() != null) {
      return ClusterNode.savedCatalog(files, store.data())
          .keyspaces()
          .containsKey(Identity.ACCOUNTS);
    }
    return EngineDirectory.engineAt(files, store.data()) != null
        && files.exists(store.data().resolve(MARKER));
  }
}
