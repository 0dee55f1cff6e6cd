package dev.quoin.kv.tck.fault;

/** The types of file operation that {@link FaultyFiles} counts and can fail. */
public enum FileOperation {
  /** Opening an existing file. */
  OPEN,
  /** Creating a file. */
  CREATE,
  /** Reading from a file. */
  READ,
  /** Writing to a file. */
  WRITE,
  /** Syncing the content of a file. */
  SYNC,
  /** Truncating or extending a file. */
  RESIZE,
  /** Mapping a region of a file into memory. */
  MAP,
  /** Deleting a file or directory. */
  DELETE,
  /** Renaming a file or directory. */
  RENAME,
  /** Creating a hard link. */
  LINK,
  /** Syncing the entries of a directory. */
  SYNC_DIRECTORY,
  /** Listing a directory. */
  LIST,
  /** Creating a directory. */
  CREATE_DIRECTORY,
  /** Acquiring a file lock. */
  LOCK
}
