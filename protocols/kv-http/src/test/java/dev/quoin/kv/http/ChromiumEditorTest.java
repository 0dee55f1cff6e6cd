package dev.quoin.kv.http;

final class ChromiumEditorTest extends ConsoleEditorSuite {}
