package dev.quoin.kv.cli.security;

import dev.quoin.kv.cli.command.DurationConverter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "certs",
    mixinStandardHelpOptions = true,
    description = {
      "Create a private CA and TLS certificates for nodes and clients.",
      "See docs/guides/security.md for how to install them."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {CertsCommand.Create.class, CertsCommand.Client.class})
public final class CertsCommand {
  private CertsCommand() {}

  abstract static class IssueCommand extends TerminalCommand implements Callable<Integer> {
    @Option(
        names = "--dir",
        paramLabel = "DIR",
        defaultValue = "certs",
        description = "Directory for the CA, certificates and keys (default: ${DEFAULT-VALUE}).")
    Path directory = Path.of("certs");

    @Option(
        names = "--days",
        paramLabel = "TIME",
        converter = DurationConverter.Days.class,
        defaultValue = "365",
        description =
            "Validity period of the certificate in whole days, such as 90, 90d or 48h"
                + " (default: ${DEFAULT-VALUE}).")
    Duration validity = Duration.ofDays(365);

    @Option(
        names = "--force",
        description = "Overwrite an existing certificate and key. The CA is never overwritten.")
    boolean force;

    IssueCommand(Terminal terminal) {
      super(terminal);
    }

    final int issue(String name, List<String> hosts) throws IOException {
      long days = validity.toDays();
      if (!validity.equals(Duration.ofDays(days))) {
        throw new UsageException("--days must be a whole number of days, such as 90d or 48h");
      }
      if (days < 1 || days > CertificateAuthority.DAYS) {
        throw new UsageException(
            "--days: %s (expected: 1 to %s)".formatted(days, CertificateAuthority.DAYS));
      }
      CertificateAuthority authority = CertificateAuthority.in(directory);
      authority.issue(name, hosts, (int) days, force);
      terminal()
          .out()
          .printf(
              "created %s and %s, valid for %s days; the CA certificate is %s%n",
              directory.resolve(name + ".pem"),
              directory.resolve(name + ".key"),
              days,
              authority.certificate());
      return 0;
    }
  }

  @Command(
      name = "create",
      description = {
        "Create a node certificate (node.pem) and its key (node.key).",
        "Also creates the CA certificate (ca.pem) and its key (ca.p12) if the directory has no CA."
      })
  static final class Create extends IssueCommand {
    @Option(
        names = "--host",
        paramLabel = "HOST",
        split = ",",
        description =
            "Host name or IP address of a node; repeatable (default: localhost, 127.0.0.1).")
    List<String> hosts = List.of("localhost", "127.0.0.1");

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    public Integer call() throws IOException {
      return issue("node", hosts);
    }
  }

  @Command(
      name = "client",
      description = {
        "Create a client certificate (NAME.pem) and its key (NAME.key).",
        "The certificate is signed by the CA from 'kv certs create'."
      })
  static final class Client extends IssueCommand {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        description = "Common name (CN) of the certificate.")
    String name = "";

    Client(Terminal terminal) {
      super(terminal);
    }

    @Override
    public Integer call() throws IOException {
      if (!name.matches("[A-Za-z0-9_][A-Za-z0-9._-]{0,63}") || name.matches("ca|node")) {
        throw new UsageException(
            "NAME: %s (expected: letters, digits, '.', '_' and '-', and neither ca nor node)"
                .formatted(name));
      }
      if (!Files.exists(directory.resolve("ca.p12"))) {
        throw new UsageException(
            "no CA found in %s; run 'kv certs create' with the same --dir first"
                .formatted(directory));
      }
      return issue(name, List.of());
    }
  }
}
