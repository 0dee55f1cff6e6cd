package dev.quoin.kv.dist;

import dev.quoin.kv.cli.CommandTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.AutoComplete;
import picocli.CommandLine;

/** Generates the man page and the bash and zsh completion scripts for {@code kv}. */
public final class CommandPages {
  private static final String ZSH =
      """
      #compdef kv
      # zsh completion for kv: loads the bash completion script through bashcompinit.
      autoload -U +X bashcompinit && bashcompinit
      (( $+functions[compopt] )) || compopt() { :; }
      source "${${(%):-%x}:A:h}/../../bash-completion/completions/kv"
      # That script registers itself for later completions; this answers the current one.
      _bash_complete -o default -F _complete_kv
      """;

  private CommandPages() {}

  /** Writes the files into the directory given as the only argument. */
  public static void main(String[] arguments) throws IOException {
    Path share = Path.of(arguments[0]);
    CommandLine kv = CommandTree.whole();
    write(share.resolve("man/man1/kv.1"), ManPage.of(kv.getCommandSpec()));
    write(share.resolve("bash-completion/completions/kv"), AutoComplete.bash("kv", kv));
    write(share.resolve("zsh/site-functions/_kv"), ZSH);
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
