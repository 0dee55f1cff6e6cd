package dev.quoin.kv.boot;

import java.util.List;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * The nodes to connect to. A bean of this type, such as one that a test provides, takes precedence
 * over {@code quoin.endpoints} and {@code quoin.data}.
 */
@FunctionalInterface
public interface QuoinConnectionDetails extends ConnectionDetails {
  /** Returns the addresses of one or more nodes, as {@code host:port}. */
  List<String> getEndpoints();
}
