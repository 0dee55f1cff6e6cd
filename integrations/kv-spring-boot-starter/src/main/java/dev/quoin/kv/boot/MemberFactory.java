package dev.quoin.kv.boot;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.member.KvMember;
import dev.quoin.kv.member.KvMemberBuilder;
import dev.quoin.kv.member.MemberState;
import dev.quoin.kv.spi.internal.Units;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts the member that the properties describe. Loaded only if {@code kv-member} is present. */
final class MemberFactory {
  private MemberFactory() {}

  static StoreFactory.Opened start(
      MemberProperties properties, Consumer<KvClientBuilder> client, StoreObserver observer) {
    KvMemberBuilder builder = builder(properties).client(client);
    if (!observer.equals(StoreObserver.NONE)) {
      MemberMetrics.register(builder, observer);
    }
    KvMember member;
    try {
      member = builder.start();
    } catch (KvException e) {
      throw new StartupException("Cannot start Quoin: " + e.getMessage(), action(e), e);
    }
    return new StoreFactory.Opened(
        member.kv(),
        member::close,
        new Membership(
            member,
            member.node().name(),
            member::problem,
            member::isReady,
            () -> member.state() == MemberState.FAILED));
  }

  private static String action(KvException failure) {
    return switch (failure.code()) {
      case IN_USE ->
          "Give each instance its own quoin.member.name and quoin.member.data, and check that its two ports are free.";
      default ->
          "Check quoin.member.name, quoin.member.data and the other quoin.member properties. An instance must keep its name and its directory, and all instances need the same quoin.member.members. A node's setting quoin.NAME is the property quoin.member.settings.NAME.";
    };
  }

  private static KvMemberBuilder builder(MemberProperties properties) {
    KvMemberBuilder builder = KvMember.builder();
    require("name", properties.name(), builder::name);
    require("data", properties.data(), data -> builder.directory(Path.of(data)));
    require("members", String.join(",", properties.members()), builder::members);
    apply("bind", properties.bind(), builder::bind);
    apply("memory", properties.memory(), size -> builder.memoryBytes(bytes(size)));
    MemberProperties.Tls tls = properties.tls();
    if (tls.files().anyMatch(file -> !file.isBlank())) {
      Path[] files = new Path[3];
      require("tls.certificate", tls.certificate(), file -> files[0] = Path.of(file));
      require("tls.key", tls.key(), file -> files[1] = Path.of(file));
      require("tls.ca", tls.ca(), file -> files[2] = Path.of(file));
      builder.tls(files[0], files[1], files[2]);
    }
    properties
        .settings()
        .forEach((path, value) ->
            apply("settings." + path, value, unstripped -> builder.setting(path, value)));
    return builder;
  }

  private static long bytes(String size) {
    Long bytes = Units.bytes(size);
    if (bytes == null) {
      throw invalid("memory", size + " (expected: a size, such as 128MiB)", null);
    }
    return bytes;
  }

  private static void require(String property, String value, Consumer<String> option) {
    if (value.isBlank()) {
      throw new StartupException(
          "Some quoin.member properties are set, but quoin.member.%s is not.".formatted(property),
          "A member needs quoin.member.name, quoin.member.data and quoin.member.members, and for TLS all of quoin.member.tls.certificate, .key and .ca.",
          null);
    }
    apply(property, value, option);
  }

  private static void apply(String property, String value, Consumer<String> option) {
    try {
      if (!value.isBlank()) {
        option.accept(value.strip());
      }
    } catch (KvException | InvalidPathException e) {
      throw invalid(property, String.valueOf(e.getMessage()), e);
    }
  }

  private static StartupException invalid(
      String property, String problem, @Nullable Throwable cause) {
    return new StartupException(
        "quoin.member.%s is invalid: %s".formatted(property, problem),
        "Correct the property.",
        cause);
  }
}
