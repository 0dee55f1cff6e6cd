package dev.quoin.kv.tck.fault;

import dev.quoin.kv.spi.runtime.StorageFile;

/** An alias of {@link dev.quoin.kv.spi.runtime.ForwardingFile}, kept for compatibility. */
public class ForwardingFile extends dev.quoin.kv.spi.runtime.ForwardingFile {
  /** Creates a file that forwards all calls to {@code file}. */
  protected ForwardingFile(StorageFile file) {
    super(file);
  }
}
