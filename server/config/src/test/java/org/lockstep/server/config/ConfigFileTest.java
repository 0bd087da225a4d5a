package org.lockstep.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.fsync.FsyncPolicy;

/** Configuration, myid and password files as people save them. */
class ConfigFileTest {
    private static final Pattern KEY = Pattern.compile("(?m)^[^=\\n]+(?==)");

    @TempDir
    Path home;

    static Stream<Arguments> savedFilesMeanTheSameAsCleanOnes() {
        return Stream.of(
                variant("byte order mark", "UTF-8", text -> "\uFEFF" + text),
                variant("Windows Unicode", "UTF-16LE", text -> "\uFEFF" + text.replace("\n", "\r\n")),
                variant("big-endian UTF-16", "UTF-16", text -> text),
                variant("comments", "UTF-8", text -> text.replace("\n", "\t# it's \"this\"\n")),
                variant("quotes", "UTF-8", text -> text.replaceAll("(?m)([^=\\n]+)$", "\"$1\" # note")),
                variant("single quotes", "UTF-8", text -> text.replaceAll("(?m)([^=\\n]+)$", "'$1'")),
                variant("curly quotes", "UTF-8", text -> text.replaceAll("(?m)([^=\\n]+)$", "\u201C$1\u201D")),
                variant("no-break spaces", "UTF-8", text -> text.replace("=", "\u00A0=\u00A0")),
                variant("no-break spaces in lists", "UTF-8", text -> text.replace(", ", ",\u00A0")),
                variant(
                        "capitals",
                        "UTF-8",
                        text -> KEY.matcher(text).replaceAll(key -> key.group().toUpperCase(Locale.ROOT))));
    }

    private static Arguments variant(String name, String charset, UnaryOperator<String> edit) {
        return Arguments.of(name, charset, edit);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void savedFilesMeanTheSameAsCleanOnes(String name, String charset, UnaryOperator<String> edit) throws Exception {
        create("log#1/lockstep-3/log.mdb");
        ServerConfig clean = ensemble("UTF-8", text -> text);
        ServerConfig saved = ensemble(charset, edit);
        for (Setting setting : Setting.values()) {
            assertEquals(clean.text(setting), saved.text(setting), setting.key);
        }
        assertEquals(2, saved.serverId());
        assertEquals(2182, saved.clientPort());
        assertEquals(List.of(), saved.warnings());
    }

    @Test
    void noEncodingIsMisread() throws Exception {
        List<String> charsets = List.of(
                "UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "windows-1252", "ISO-8859-2", "KOI8-R", "Shift_JIS");
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            Charset charset = Charset.forName(charsets.get(random.nextInt(charsets.size())));
            boolean marked = charset.name().startsWith("UTF") && random.nextBoolean();
            String start = marked ? "\uFEFF" : "";
            String end = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
            String password = word(random, charset);
            String text = start + "# " + word(random, charset) + end + "ssl.keyStore.password=" + password + end;
            Path zooCfg = Files.writeString(home.resolve("zoo.cfg"), text, charset);
            Path file = Files.writeString(home.resolve("password"), start + password + end, charset);
            StoreConfig store = new StoreConfig("key", file, "JKS", null, file);
            boolean readable = switch (charset.name()) {
                case "UTF-8" -> true;
                case "UTF-16LE", "UTF-16BE" -> marked;
                case "UTF-32LE" -> false;
                default -> password.matches("\\p{ASCII}*");
            };
            String what = charset + ": " + text;
            if (readable) {
                assertEquals(password, ConfigQuery.values(zooCfg).getProperty("ssl.keyStore.password"), what);
                assertEquals(password, store.readPassword(), what);
            } else {
                assertAsksForUtf8(zooCfg, assertThrows(ConfigException.class, () -> ConfigQuery.values(zooCfg), what));
                assertAsksForUtf8(file, assertThrows(CharConversionException.class, store::readPassword, what));
            }
        }
    }

    /** Three characters that the charset has, with a letter between any two. */
    private static String word(Random random, Charset charset) {
        List<String> characters = Stream.of("a", "Z", "7", "-", "é", "ß", "€", "ř", "ж", "日", "\uD83D\uDD11")
                .filter(charset.newEncoder()::canEncode)
                .toList();
        return String.join(
                "x",
                random.ints(3, 0, characters.size()).mapToObj(characters::get).toList());
    }

    private static void assertAsksForUtf8(Path file, Exception refusal) {
        String message = refusal.getMessage();
        assertTrue(message.matches(Pattern.quote(file + ": line ") + "[12] .*; save the file as UTF-8"), message);
    }

    @Test
    void aLineThatIsNotUtf8DoesNotHideTheOthersFromTheScripts() throws Exception {
        Path file = Files.writeString(home.resolve("zoo.cfg"), "dataDir=x\ndataLogDir=y # größe\n", ISO_8859_1);
        ConfigFile lenient = ConfigQuery.read(file.toString());
        assertEquals("x", ConfigQuery.value(lenient, "dataDir"));
        assertAsksForUtf8(file, assertThrows(ConfigException.class, () -> ConfigQuery.value(lenient, "dataLogDir")));
    }

    private ServerConfig ensemble(String charset, UnaryOperator<String> edit) throws Exception {
        Path myId = Files.createDirectories(home.resolve("my data")).resolve("myid");
        Files.write(myId, edit.apply("2\n").getBytes(charset));
        String servers = "server.1=a:1:2;2181\nserver.2=b:1:2 ;2182\nserver.3=c:1:2;2183\nversion=1\n";
        Path dynamic = Files.write(home.resolve("dynamic"), edit.apply(servers).getBytes(charset));
        String zooCfg = "dataDir=my data\ndataLogDir=log#1\ntickTime=500\nadmin.enableServer=false\n"
                + "4lw.commands.whitelist=ruok, mntr\ndynamicConfigFile=" + dynamic + "\n";
        return read(Files.write(home.resolve("zoo.cfg"), edit.apply(zooCfg).getBytes(charset)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"a ; disk|a", "\"a #1\"|a #1", "a \\#1|a #1", "a;b#c|a;b#c", "it's|it's", "\\u0061|a"})
    void findsTheEndOfADirectoryName(String value, String directory) throws Exception {
        assertEquals(home.resolve(directory), read("dataDir=" + value).dataDir());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"x\"", "x # disk"})
    void findsDataUnderTheLiteralSpelling(String value) throws Exception {
        create("x/myid");
        create(value + "/lockstep-3/log.mdb");
        ServerConfig config = read("dataDir=" + value);
        assertEquals(home.resolve(value), config.dataDir());
        assertWarns(config, "line 2: dataDir appears to mean [x], but the data is in [" + home.resolve(value));

        create("x/version-2/snapshot.0");
        assertTrue(error("dataDir=" + value).contains("line 2: dataDir is ambiguous: both [" + home.resolve("x")));
    }

    @Test
    void zooKeeperGarblesRawLettersButNotEscapes() throws Exception {
        ConfigSyntax.Entry entry =
                ConfigSyntax.parse("zoo.cfg", "dataDir=/ä-\\u00f6").getFirst();
        assertEquals("/ä-ö", entry.literal());
        assertEquals("/Ã¤-ö", entry.literalAfter(ConfigFile::garbleLikeZooKeeper));
    }

    @Test
    void warnsThatAQuotedDirectoryMayBeBelowAnotherInstallation() throws Exception {
        assertWarns(read("dataDir=\"x\""), "its data is in a directory named [\"x\"] below its installation");
        create("x/lockstep-3/log.mdb");
        assertEquals(List.of(), read("dataDir=\"x\"").warnings());
    }

    @Test
    void aLinkBetweenTheSpellingsIsNotAmbiguous() throws Exception {
        create("x/lockstep-3/log.mdb");
        Files.createSymbolicLink(home.resolve("x # disk"), home.resolve("x"));
        assertEquals(home.resolve("x"), read("dataDir=x # disk").dataDir());
    }

    @Test
    void findsTheLogWhereAnIgnoredLineLeftIt() throws Exception {
        assertEquals(home.resolve("log"), read("dataDir=x", "datalogdir=log").dataLogDir());
        create("x/lockstep-3/log.mdb");
        assertEquals(home.resolve("x"), read("dataDir=x", "datalogdir=log").dataLogDir());
        assertEquals(home.resolve("log"), read("dataDir=x", "dataLogDir=log").dataLogDir());
    }

    @Test
    void keepsAFileThatExistsUnderTheLiteralSpelling() throws Exception {
        Files.writeString(home.resolve("secret"), "the intended secret");
        String line = "sessionSecretFile=" + home.resolve("secret #2");
        assertEquals(
                "the intended secret",
                read("dataDir=x", line).sessionSecrets().secret().text());
        Files.writeString(home.resolve("secret #2"), "the secret that is in use");
        assertEquals(
                "the secret that is in use",
                read("dataDir=x", line).sessionSecrets().secret().text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"hunter2\"", "hunter2 #1", "#hunter2"})
    void takesPasswordsLiterally(String password) throws Exception {
        ServerConfig config = read("dataDir=x", "SASLAuthenticationProvider.superPassword=" + password);
        assertEquals(password, config.sasl().superPassword());
        assertWarns(config, "line 3: the value of SASLAuthenticationProvider.superPassword is used exactly as written");
        assertFalse(config.warnings().toString().contains("hunter2"));

        Path file = Files.writeString(home.resolve("password"), password + "\r\n", UTF_16);
        StoreConfig store = new StoreConfig("key", file, "JKS", null, file);
        assertEquals(password, store.readPassword());
        assertTrue(store.passwordHint().contains(file + " is used exactly as written"));
    }

    @Test
    void keepsAByteOrderMarkInTheSessionSecret() throws Exception {
        Path file = Files.writeString(home.resolve("secret"), "\uFEFF0123456789abcdef\n");
        ServerConfig config = read("dataDir=x", "sessionSecretFile=" + file);
        assertEquals("\uFEFF0123456789abcdef", config.sessionSecrets().secret().text());
        assertWarns(config, "line 3: " + file + " has a byte order mark");

        Files.writeString(file, "0123456789abcdéf\n", ISO_8859_1);
        config = read("dataDir=x", "sessionSecretFile=" + file);
        assertEquals("0123456789abcd\uFFFDf", config.sessionSecrets().secret().text());
        assertWarns(config, "an encoding other than UTF-8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"skipacl=yes", "skipACL=yes # test", "forceSync=\"no\"", "forcesync=no", "FsyncPolicy=no-sync"})
    void aLineThatHadNoEffectDoesNotStartToWeakenTheServer(String line) throws Exception {
        ServerConfig config = read("dataDir=x", line);
        assertFalse(config.skipAcl());
        assertEquals(FsyncPolicy.DURABLE, config.fsyncPolicy());
        assertWarns(config, home.resolve("zoo.cfg") + ": line 3: ");
    }

    @Test
    void aRelativeDataDirFindsZooKeepersData() throws Exception {
        create("data/version-2/snapshot.0");
        assertEquals(home.resolve("data"), read("dataDir=./data").dataDir());
    }

    @ParameterizedTest
    @ValueSource(strings = {"dataDir=data", "dataDir=\"data\"", "dataLogDir=data"})
    void dataBelowTheInstallationIsNotOverlooked(String line) throws Exception {
        String written = line.split("=")[1];
        create("installation/" + written + "/lockstep-3/log.mdb");
        create("data/version-2/snapshot.0");
        String error = line.startsWith("dataDir") ? error(line) : error("dataDir=x", line);
        assertTrue(error.contains("means [" + home.resolve("data") + "]"), error);
        assertTrue(error.contains("[" + home.resolve("installation").resolve(written) + "] holds data"), error);
        assertEquals(
                home.resolve("data"), read("dataDir=" + home.resolve("data")).dataDir());
    }

    @Test
    void theSampleKeepsItsDataInTheInstallation() throws Exception {
        create("installation/data/lockstep-3/log.mdb");
        Path sample = Files.writeString(home.resolve("zoo_sample.cfg"), "clientPort=2181\ndataDir=./data\n");
        assertEquals(home.resolve("installation/data"), read(sample).dataDir());
    }

    @Test
    void aServerThatStartsInItsInstallationKeepsItsData() throws Exception {
        create("data/lockstep-3/log.mdb");
        Files.createSymbolicLink(home.resolve("installation"), home);
        assertEquals(home.resolve("data"), read("dataDir=data").dataDir());
    }

    @Test
    void theExactKeyTakesPrecedence() throws Exception {
        ServerConfig config = read("dataDir=x", "datadir=y");
        assertEquals(home.resolve("x"), config.dataDir());
        assertWarns(config, "line 3: unknown key datadir");
    }

    @Test
    void anEmptyFileIsNamed() throws Exception {
        Path empty = Files.createFile(home.resolve("empty"));
        assertWarns(read("dataDir=x", "dynamicConfigFile=" + empty), "has no server.N line");
        assertTrue(
                new StoreConfig("key", empty, "JKS", null, empty).passwordHint().endsWith(empty + " is empty"));
    }

    @Test
    void errorsNameTheLine() {
        assertTrue(error("dataDir=\\", "  x", "# not continued \\", "tickTime=soon")
                .contains("zoo.cfg: line 5: tickTime=soon"));
        assertTrue(error("dataDir=\"/x").contains("line 2: dataDir=\"/x starts with a quote"));
        assertTrue(error("dataDir=x\0y").contains("zoo.cfg: line 2 contains a zero byte"));
    }

    private void create(String file) throws IOException {
        Files.createDirectories(home.resolve(file).getParent());
        Files.createFile(home.resolve(file));
    }

    /** Reads a zoo.cfg that has these lines from line 2 on. */
    private ServerConfig read(String... lines) throws Exception {
        return read(Files.writeString(home.resolve("zoo.cfg"), "clientPort=2181\n" + String.join("\n", lines)));
    }

    private ServerConfig read(Path file) throws ConfigException {
        Properties system = new Properties();
        system.setProperty("user.dir", home.toString());
        system.setProperty(
                ConfigReader.HOME_PROPERTY, home.resolve("installation").toString());
        return ConfigReader.readFile(file, system);
    }

    private String error(String... lines) {
        return assertThrows(ConfigException.class, () -> read(lines)).getMessage();
    }

    private static void assertWarns(ServerConfig config, String text) {
        assertTrue(
                config.warnings().stream().anyMatch(line -> line.contains(text)),
                config.warnings().toString());
    }
}
