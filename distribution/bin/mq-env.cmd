@echo off
rem Called by the other .cmd scripts, with the program's name and its first argument.
rem Sets APOGEE_HOME, JAVA and JVM_OPTIONS. JAVA stays empty if there is nothing to start.
set "JAVA="
if not defined APOGEE_HOME for %%D in ("%~dp0..") do set "APOGEE_HOME=%%~fD"
rem A backslash at the end would escape the quote behind it.
if "%APOGEE_HOME:~-1%"=="\" set "APOGEE_HOME=%APOGEE_HOME:~0,-1%"
if not exist "%APOGEE_HOME%\lib" goto noLib
if "%~2"=="--version" goto version

set "JVM_OPTIONS=-Xss512k -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -Dio.netty.leakDetection.level=disabled -Dio.netty.jfr.enabled=false"
rem Repeated crashes must not fill the disk.
set "JVM_OPTIONS=%JVM_OPTIONS% -XX:-CreateCoredumpOnCrash -XX:-DumpReplayDataOnError -XX:ErrorFile=hs_err_%1.log"
if not defined JAVA_HOME goto fromPath
set "JAVA_HOME=%JAVA_HOME:"=%"
if not exist "%JAVA_HOME%\bin\java.exe" goto noJava
set "JAVA=%JAVA_HOME%\bin\java.exe"
exit /b 0

:fromPath
java.exe -version >nul 2>&1
if errorlevel 1 goto noJava
set "JAVA=java.exe"
exit /b 0

:version
pushd "%APOGEE_HOME%\lib"
for %%J in (apogeemq-common-*.jar) do set "JAR=%%~nJ"
popd
set "COMMIT="
set /p COMMIT=<"%APOGEE_HOME%\lib\commit.txt"
if defined COMMIT set "COMMIT=, commit %COMMIT%"
echo %1 ^(ApogeeMQ^) %JAR:apogeemq-common-=%%COMMIT%
exit /b 0

:noLib
echo no lib in "%APOGEE_HOME%": run the scripts of an unpacked zip, or set APOGEE_HOME to one 1>&2
exit /b 2

:noJava
echo no Java was found: install Java 17 or newer, and set JAVA_HOME to its folder 1>&2
exit /b 2
