package org.lockstep.cli;

import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.Version;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/** {@code lockstep version}, and the text of every command's {@code --version}. */
@NullMarked
@Command(
        name = "version",
        header = "Print the version.",
        exitCodeList = {"0:Success.", "2:Invalid arguments."})
final class VersionCommand extends Tool implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {Version.line()};
    }

    @Override
    int run() {
        spec.commandLine().printVersionHelp(out());
        return 0;
    }
}
