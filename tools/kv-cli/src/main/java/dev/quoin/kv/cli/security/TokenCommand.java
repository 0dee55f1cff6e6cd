package dev.quoin.kv.cli.security;

import dev.quoin.kv.cli.command.DurationConverter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.spi.message.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv token}: issues JSON Web Tokens for deployments without an identity provider. */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = {
      "Create a signing key and authentication tokens (JWT).",
      "Nodes accept the tokens if quoin.security.tokens.keys contains the public key."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {TokenCommand.CreateKey.class, TokenCommand.Create.class})
public final class TokenCommand {
  private TokenCommand() {}

  @Command(
      name = "key",
      description =
          "Create an ES256 key pair: token.key to sign tokens and token.pem to verify them.")
  static final class CreateKey extends TerminalCommand implements Callable<Integer> {
    @Option(
        names = "--dir",
        paramLabel = "DIR",
        defaultValue = "certs",
        description = "Directory for the key files (default: ${DEFAULT-VALUE}).")
    Path directory = Path.of("certs");

    @Option(
        names = "--force",
        description = "Overwrite an existing key pair. This invalidates the tokens signed with it.")
    boolean force;

    CreateKey(Terminal terminal) {
      super(terminal);
    }

    @Override
    public Integer call() throws IOException {
      TokenSigner.createKey(directory, force);
      terminal()
          .out()
          .printf(
              "created the signing key %s; nodes verify tokens with %s%n",
              TokenSigner.keyIn(directory), TokenSigner.publicKeyIn(directory));
      return 0;
    }
  }

  @Command(
      name = "create",
      description = {
        "Print a signed token for a user.",
        "Anyone who has the token can act as that user."
      })
  static final class Create extends TerminalCommand implements Callable<Integer> {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        description = "User name (the subject of the token).")
    String name = "";

    @Option(
        names = "--key",
        paramLabel = "FILE",
        defaultValue = "certs/token.key",
        description = {
          "Signing key: a P-256, RSA or Ed25519 private key in PKCS#8 PEM format, or a JSON Web Key"
              + " (default: ${DEFAULT-VALUE})."
        })
    Path key = Path.of("certs/token.key");

    @Option(
        names = "--role",
        paramLabel = "ROLE",
        description = {
          "Role to include in the token; repeatable (default: the roles of the user NAME).",
          "Such a token outlives its user. Only its expiry, or removing its roles or its signing key, revokes it."
        })
    List<String> roles = List.of();

    @Option(
        names = "--expires",
        paramLabel = "TIME",
        defaultValue = "12h",
        converter = DurationConverter.class,
        description =
            "Lifetime of the token, such as 90s, 5m, 12h or 7d (default: ${DEFAULT-VALUE}).")
    Duration expires = Duration.ofHours(12);

    @Option(
        names = "--issuer",
        paramLabel = "ISS",
        defaultValue = "quoin",
        description =
            "Issuer claim; must match the nodes' configuration (default: ${DEFAULT-VALUE}).")
    String issuer = "quoin";

    @Option(
        names = "--audience",
        paramLabel = "AUD",
        defaultValue = "quoin",
        description =
            "Audience claim; must match the nodes' configuration (default: ${DEFAULT-VALUE}).")
    String audience = "quoin";

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    public Integer call() throws IOException {
      Arguments.checkName("user", name);
      terminal().out().println(TokenSigner.read(key).sign(name, roles, expires, issuer, audience));
      return 0;
    }
  }
}
