package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.node.ClusterNode;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.server.config.StoreConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.transport.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Finds out whether a node's directory has users, for {@link NodeCheck}. */
final class StoredUsers {
  /** An empty file that answers for a standalone node while that node has its store locked. */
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

  /** Changes no file. Blocks while it opens the store of a stopped standalone node. */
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
    } else if (EngineDirectory.engineAt(files, store.data()) == null) {
      return false;
    }
    Map<String, String> settings = new HashMap<>(store.settings());
    settings.put("read-only", "true");
    try (EmbeddedKv kv =
        EmbeddedKv.open(
            parts
                .engine()
                .get()
                .open(store.data(), parts.platform(), StorageListener.NONE, settings),
            EmbeddedOptions.defaults().platform(parts.platform()))) {
      return kv.keyspaces().contains(Identity.ACCOUNTS);
    } catch (KvException e) {
      // The start may still succeed: not every engine has a read-only mode.
      if (e.code() != ErrorCode.IN_USE) {
        LOG.log(
            System.Logger.Level.WARNING,
            "cannot check whether the store has users: " + e.getMessage());
      }
      return files.exists(store.data().resolve(MARKER));
    }
  }
}
