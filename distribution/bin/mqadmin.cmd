@echo off
rem Administration commands. Options: bin\mqadmin -h
setlocal
call "%~dp0mq-env.cmd" mqadmin "%~1"
if not defined JAVA exit /b %ERRORLEVEL%
"%JAVA%" %JVM_OPTIONS% %JAVA_OPT% "-Dapogeemq.home=%APOGEE_HOME%" -Dapogeemq.program=mqadmin %JAVA_OPT_EXT% -cp "%APOGEE_HOME%\lib\*" io.apogeemq.admin.cli.MqAdmin %*
exit /b %ERRORLEVEL%
