package dev.quoin.kv.tck.fault;

import dev.quoin.kv.spi.runtime.FileStore;

/** An alias of {@link dev.quoin.kv.spi.runtime.ForwardingFiles}, kept for compatibility. */
public class ForwardingFiles extends dev.quoin.kv.spi.runtime.ForwardingFiles {
  /** Creates a file system that forwards all calls to {@code files}. */
  protected ForwardingFiles(FileStore files) {
    super(files);
  }
}
