@echo off
rem The kv command for Windows.
rem   JAVA_HOME      the Java installation to use, 25 or later (default: java on the PATH)
rem   KV_JAVA_OPTS   extra JVM flags, which override the defaults
rem   KV_CLASSPATH   extra jars, such as the OpenTelemetry SDK
rem No block is in parentheses, because one in a path or an argument would end it.
setlocal EnableExtensions DisableDelayedExpansion

rem Java would expand wildcards in its arguments, and lose characters outside the code page.
rem The arguments are parsed again here. Java refuses to run if that cuts off the last word.
set "KV_ARGUMENTS="
set KV_ARGUMENTS=%* --end-of-kv-cmd
for %%H in ("%~dp0..") do set "kv_home=%%~fH"

set "kv_java="
if defined JAVA_HOME goto from_home
for %%J in (java.exe) do set "kv_java=%%~$PATH:J"
if defined kv_java goto check_version
>&2 echo kv: java is not on the PATH and JAVA_HOME is not set; install Java 25 or later
exit /b 2

:from_home
set "kv_java=%JAVA_HOME:"=%\bin\java.exe"
if exist "%kv_java%" goto check_version
>&2 echo kv: "%kv_java%" is missing; set JAVA_HOME to Java 25 or later
exit /b 2

:check_version
for %%J in ("%kv_java%") do set "kv_release=%%~dpJ..\release"
if not exist "%kv_release%" goto run
set kv_version="25"
for /f "usebackq tokens=1,2 delims==" %%A in ("%kv_release%") do if "%%A"=="JAVA_VERSION" set kv_version=%%B
for /f "delims=.-" %%V in (%kv_version%) do set "kv_major=%%V"
if %kv_major% geq 25 goto run
>&2 echo kv: Java %kv_version% is too old; set JAVA_HOME to Java 25 or later
exit /b 2

:run
set "kv_jars=%kv_home%\lib\quoin.jar"
if exist "%kv_home%\lib\quoin-rocks.jar" set "kv_jars=%kv_jars%;%kv_home%\lib\quoin-rocks.jar"
if exist "%kv_home%\lib\quoin-aws.jar" set "kv_jars=%kv_jars%;%kv_home%\lib\quoin-aws.jar"
if defined KV_CLASSPATH set "kv_jars=%kv_jars%;%KV_CLASSPATH%"

rem The script kv explains most of these flags.
set kv_flags=-XX:+ExitOnOutOfMemoryError
set kv_flags=%kv_flags% --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
set kv_flags=%kv_flags% -Djava.util.logging.manager=dev.quoin.kv.cli.logging.LastingLogs
set kv_flags=%kv_flags% -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled -Dio.netty.leakDetection.level=disabled

"%kv_java%" %kv_flags% "-Dquoin.kv.home=%kv_home%" %KV_JAVA_OPTS% -cp "%kv_jars%" dev.quoin.kv.cli.Main --from-kv-cmd
exit /b %ERRORLEVEL%
